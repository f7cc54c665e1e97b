import type { Edition } from '@tradewind/cli/terminal.ts';
import { demo } from './demo/command.ts';
import { shopFile } from './file.ts';

/** What the shop adds to the command line. */
export const shopEdition: Edition = { system: { name: 'tradewind-shop', file: shopFile }, commands: [demo] };
