// SPDX-License-Identifier: Apache-2.0
// The computations on records that run in workers (RMT-12).

export const TASKS = {};
