// The exports of `tradewind/cli`: all that a system's commands.ts needs. After a change, run `make docs`.

export { Argument, InvalidArgumentError, Option, type Command } from 'commander';

// These exports declare an extension and its commands.
export { extension, type EventFilter, type OwnProjection, type OwnSagas } from './extension.ts';
export { addCommand, addCommandGroup, idempotencyKeyOption } from './command-help.ts';
export { parseDuration } from './duration.ts';
export { wholeNumberParser } from './whole-number.ts';

// These exports call the platform, wherever it runs.
export { apiPath, refusalFrom, Refused, withApi, type OperatorApi } from './api.ts';
export { fetchItems } from './pagination.ts';

// These exports print results and end the command.
export { createProgress, progressBlocks } from '@tradewind/client/progress.ts';
export { colourStates } from './colour-states.ts';
export { formatCount, formatNumber } from './number-format.ts';
export { formatFields, formatTable } from './table.ts';
export { flushOutput, INTERRUPTED, UserError, writeResult, type CommandContext, type Terminal } from './terminal.ts';
