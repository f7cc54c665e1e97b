import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { Command } from 'commander';
import type { OperatorApi } from './api.ts';
import type { CommandContext, Wording } from './terminal.ts';

/** Adds a command, or a group of commands, to the program. */
export type AddCommand = (program: Command, context: CommandContext) => void;

/** The commands, filters and wording that a system adds to the command line. */
export interface ExtensionDefinition extends Wording {
  commands?: readonly AddCommand[];
  /**
   * Examples for `tradewind --help`: each key is a command line without `tradewind`, and its value says what it does.
   */
  examples?: Record<string, string>;
  /** Options that the user adds to `events tail`, to filter the events. */
  eventFilters?: readonly EventFilter[];
  /** Read models that are written by hand, for `projections`. */
  projections?: readonly OwnProjection[];
  /** The user's handlers for `sagas list`, `show` and `resume`, used unless an option that selects sagas is given. */
  sagas?: OwnSagas;
}

export interface Extension extends ExtensionDefinition {
  readonly kind: 'extension';
}

export interface EventFilter {
  /** An option that takes a value, such as `--room <id>`. */
  flags: string;
  description: string;
  matches(event: Envelope, value: string): boolean;
}

/** A read model that serves `/rebuild` and `/retired` beneath its path, as a view does. */
export interface OwnProjection {
  name: string;
  path: string;
  /** The read model's consumer group. */
  group: string;
  /**
   * The read model's word for a row, such as `order`. Each generation reports its row count under the plural, `orders`.
   */
  row: string;
  /** Summarises the `live` or `candidate` generation of a comparison in one line. */
  summarise(generation: never): string;
}

export interface OwnSagas {
  /** The path of a `GET` that these handlers need. On a platform that lacks it, the general commands are used. */
  route: string;
  list(api: OperatorApi, context: CommandContext, options: { json?: true }): Promise<void>;
  show(api: OperatorApi, context: CommandContext, options: { id: string; json?: true }): Promise<void>;
  resume(api: OperatorApi, context: CommandContext, options: { id: string; json?: true }): Promise<void>;
}

/** Declares what a system adds to the command line: the default export of the `commands.ts` beside its file. */
export function extension(definition: ExtensionDefinition): Extension {
  return { ...definition, kind: 'extension' };
}
