import type { Manifest } from '@tradewind/declaration/manifest.ts';
import type { AddCommand, Extension } from './extension.ts';
import type { DefaultSystem } from './terminal.ts';

/** What an entry point adds to the command line. */
export interface Edition {
  system: DefaultSystem & {
    /** What its `commands.ts` exports. Without this, that file is looked for as beside any other system. */
    extension?: Extension;
    /** Spares the loading of its services where only their names are needed. */
    manifest?(): Manifest;
  };
  /** Commands that work whichever system is meant. The help lists them only with the edition's own system. */
  commands: AddCommand[];
}
