// SPDX-License-Identifier: Apache-2.0
// Entry point of trustee.html.

import { Api, readLink } from "../api.js";
import { byId, element, fill } from "./dom.js";

const link = readLink(location.href);
history.replaceState(null, "", location.pathname);
if (link) new Api(link).state().then((state) => fill(byId("screen"), element("h1", {}, state.event)));
