import type { Clock } from '@tradewind/chassis/clock.ts';
import type { HttpClient } from '@tradewind/chassis/http/client.ts';
import { policyErrors } from '@tradewind/resilience/errors.ts';
import { Gauge, type Registry } from 'prom-client';

/** Failures are forgotten after this time without a call, since no call would show that the program is back. */
const REMEMBER_MS = 300_000;
const UNAVAILABLE = [502, 503, 504];
/** A call says nothing about the program if a limit of this process refuses it, or if its caller leaves this soon. */
const OWN_LIMITS = ['overloaded', 'bulkhead-full', 'rate-limited'] as const;
const SLOW_FROM_MS = 1_000;

type Failures = Map<string, { calls: number; lastAt: number }>;

/** A gateway has a client for each upstream, and they share the metric. */
const registered = new WeakMap<Registry, Failures>();

/** Counts the calls of a program that have failed in a row. The balancer never ejects a lone replica, so its metrics hide that outage. */
export function countFailures(
  http: HttpClient,
  { clock, metrics }: { clock: Clock; metrics?: Registry | undefined },
): HttpClient {
  if (!metrics) return http;
  const failures = registered.get(metrics) ?? register(metrics, clock);
  const note = (program: string, hasFailed: boolean) => {
    const calls = hasFailed ? (failures.get(program)?.calls ?? 0) + 1 : 0;
    failures.set(program, { calls, lastAt: clock.elapsed() });
  };
  return {
    async send(request) {
      const sentAt = clock.elapsed();
      try {
        const answer = await http.send(request);
        note(request.service, UNAVAILABLE.includes(answer.status));
        return answer;
      } catch (error) {
        const hasLeft = request.signal?.aborted && clock.elapsed() - sentAt < SLOW_FROM_MS;
        if (!hasLeft && !OWN_LIMITS.some((code) => policyErrors.is(error, code))) note(request.service, true);
        throw error;
      }
    },
  };
}

function register(metrics: Registry, clock: Clock): Failures {
  const failures: Failures = new Map();
  registered.set(metrics, failures);
  new Gauge({
    name: 'program_failed_calls',
    help: 'Calls of a program in a row that got no answer, or 502 to 504. It is 0 after five minutes without a call.',
    labelNames: ['program'],
    registers: [metrics],
    collect() {
      for (const [program, { calls, lastAt }] of failures)
        this.set({ program }, clock.elapsed() - lastAt < REMEMBER_MS ? calls : 0);
    },
  });
  return failures;
}
