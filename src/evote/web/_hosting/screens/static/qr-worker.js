// SPDX-License-Identifier: GPL-3.0-or-later
// Turns a text into a QR code, which would hold up the page of a slow phone.

import encodeQR from "./qr.js";

onmessage = ({ data }) => postMessage(encodeQR(data, "svg", { ecc: "medium", border: 4 }));
