// SPDX-License-Identifier: Apache-2.0
// The computations on keys that run in workers (RMT-2).

export const TASKS = {};
