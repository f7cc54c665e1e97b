import { subscribe } from 'node:diagnostics_channel';

/**
 * Loaded into the gateway, this module records when its HTTP client last sent a request to each origin. Probes do not
 * count.
 */
const last = new Map<string, number>();

subscribe('undici:request:create', (message) => {
  const { request } = message as { request: { origin: string | URL; path: string } };
  if (!request.path.startsWith('/health/'))
    last.set(new URL(request.origin).origin, performance.timeOrigin + performance.now());
});
process.on('message', (question: { lastSentTo: string }) => process.send?.({ at: last.get(question.lastSentTo) }));
