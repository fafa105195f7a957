/**
 * Check that this browser can encrypt, send, and check a receipt.
 *
 * @throws {DeviceError} `Unsupported`
 */
export function verifyDevice(): Promise<void>;
