/** Pattern of a text. */
export const TEXT: string;
/** Pattern of a key's name. */
export const KEY_NAME: string;
