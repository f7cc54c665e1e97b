import { fileURLToPath } from 'node:url';

/** The file that declares the shop. */
export const shopFile = fileURLToPath(new URL('./system.ts', import.meta.url));
