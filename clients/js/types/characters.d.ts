/** Pattern of a text. */
export const TEXT: string;
/** Pattern of a key's name. */
export const KEY_NAME: string;
/** Pattern of a joiner that a title may hold, with what stands before it: older browsers cannot look behind. */
export const JOINED: string;
