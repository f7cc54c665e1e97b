import { readFileSync } from 'node:fs';
import type { Edition } from '@tradewind/cli/edition.ts';
import type { Manifest } from '@tradewind/core/systems/runtime/manifest.ts';
import { demo } from './demo/command.ts';
import { shopFile } from './file.ts';

const extension = async () => (await import('./commands.ts')).default;
const manifest = () => JSON.parse(readFileSync(new URL('./manifest.json', import.meta.url), 'utf8')) as Manifest;

/** Makes the shop the command line's default system. */
export const shopEdition: Edition = {
  system: { name: 'tradewind-shop', file: shopFile, extension, manifest },
  commands: [demo],
};
