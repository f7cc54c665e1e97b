import type { Manifest } from '@tradewind/core/systems/runtime/manifest.ts';
import type { Announcement } from '../../running-system/connection-info.ts';

/** The message that a child sends once it has loaded the system, before it has changed anything. */
export interface Loaded {
  type: 'loaded';
  manifest: Manifest;
  databases: string[];
  /** The databases whose data the system gives up. */
  abandoned: string[];
  port: number;
  data: string;
  inOneProcess: boolean;
}

/**
 * A message from a child to its supervisor. Each comes with the files that the child has imported, each with its
 * `stampOf`.
 */
export type ChildMessage = (Loaded | { type: 'up'; announcement: Announcement } | { type: 'failed'; line: string }) & {
  files: [file: string, stamp: string][];
};

/**
 * The only message to a child, which tells it to start the services. To stop them, the supervisor closes the channel.
 */
export interface StartMessage {
  saysFaults: boolean;
  port: number;
  folder: string;
  databases: Record<string, string>;
}
