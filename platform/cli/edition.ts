import type { Manifest } from '@tradewind/core/systems/runtime/manifest.ts';
import type { AddCommand, Extension } from './extension.ts';
import type { DefaultSystem } from './terminal.ts';

/** The default system and extra commands that an entry point, such as the shop's, adds to the command line. */
export interface Edition {
  system: DefaultSystem & {
    /** Loads the export of the system's `commands.ts`. Without it, that file is searched for beside the system's file. */
    extension?(): Promise<Extension>;
    /** Returns the system's manifest, which avoids loading its services when only their names are needed. */
    manifest?(): Manifest;
  };
  /** Commands that are available with any system. The help lists them only when the default system is in use. */
  commands: AddCommand[];
  /** The built-in commands whose files or dependencies the package leaves out. */
  lacks?: readonly string[];
}
