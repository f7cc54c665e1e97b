// The exports of `tradewind/client`, which browsers load too. After a change, run `make docs` to regenerate generated/.

export { RequestFailed } from '@tradewind/chassis/http/request-failed.ts';
export { createClient, type Client } from '@tradewind/client/typed/client.ts';
export type { ClientOptions } from '@tradewind/client/typed/transport.ts';
