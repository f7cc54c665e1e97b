import type { Manifest } from '@tradewind/core/systems/runtime/manifest.ts';
import type { FinishedSpan } from '@tradewind/host/tracing/finished-span.ts';
import type { Announcement } from '../../running-system/connection-info.ts';
import type { Environment } from '../../running-system/local-config.ts';
import type { DebugAddress } from '../debugger.ts';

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

/** The message that a child sends once it serves. */
export interface Up {
  type: 'up';
  announcement: Announcement;
  /** The modules of Tradewind that it has loaded. */
  toolkit: string[];
}

/**
 * A message from a child to its supervisor. Each comes with the files that the child has imported, each with its
 * `stampOf`.
 */
export type ChildMessage = (
  Loaded | Up | { type: 'failed' | 'hung'; line: string } | { type: 'spans'; spans: FinishedSpan[] }
) & {
  files: [file: string, stamp: string][];
};

/** The first message to a child. */
export interface PrepareMessage {
  /** The modules to load while the child waits for a save. It is absent if the child is needed at once. */
  needed?: string[] | undefined;
}

/** The second message to a child, which tells it to load the user's files as they are now. */
export interface LoadMessage {
  file: string;
  env: Environment;
}

/**
 * The third message to a child, which tells it to start the services. To stop them, the supervisor asks for their spans by any
 * further message, and closes the channel.
 */
export interface StartMessage {
  inspect: DebugAddress | undefined;
  saysFaults: boolean;
  /** The traces of the versions before. */
  spans: FinishedSpan[];
  port: number;
  folder: string;
  databases: Record<string, string>;
}
