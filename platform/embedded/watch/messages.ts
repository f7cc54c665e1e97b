import type { Announcement } from '@tradewind/access/connection-info.ts';
import type { Manifest } from '@tradewind/declaration/manifest.ts';

/** What a child knows once it has loaded the system, and has changed nothing yet. */
export interface Loaded {
  type: 'loaded';
  manifest: Manifest;
  databases: string[];
  port: number;
  data: string;
  inOneProcess: boolean;
}

/** What a child tells its supervisor. Each message comes with the files that it has imported, and their stamps. */
export type ChildMessage = (Loaded | { type: 'up'; announcement: Announcement } | { type: 'failed'; line: string }) & {
  files: [file: string, stamp: string][];
};

/** The only message to a child: it shall start the services. To stop them, the supervisor closes the channel. */
export interface StartMessage {
  saysFaults: boolean;
  port: number;
  folder: string;
  databases: Record<string, string>;
}
