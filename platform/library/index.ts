// The exports of `tradewind`. After a change, run `make docs` to regenerate generated/.

// eslint-disable-next-line no-restricted-syntax -- This file is the package's entry point.
export * from './declare/index.ts';

// These exports run a system inside an application.
export { embed } from '@tradewind/run/embed/embed.ts';
export { RequestFailed } from '@tradewind/chassis/http/request-failed.ts';
export type { AppCaller, Embedded, Handle, Transaction } from '@tradewind/run/embed/types.ts';
