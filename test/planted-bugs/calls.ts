import type { Mutant } from './search/mutant.ts';

const scenario = 'calls' as const;
const attempts = 'packages/balancer/attempts.ts';

/** Planted bugs in calls between services: which replica gets them, how often, and how many at a time. */
export const callBugs: Mutant[] = [
  {
    name: 'retries-without-budget',
    description: 'the retry budget gives a retry when it is spent',
    scenario,
    patches: [
      {
        file: 'packages/resilience/retry-budget.ts',
        find: 'if (this.#balance < 1) return false;',
        replace: '',
      },
    ],
  },
  {
    name: 'bulkhead-one-too-many',
    description: 'a bulkhead admits one call more than its limit',
    scenario,
    patches: [
      {
        file: 'packages/resilience/admission.ts',
        find: 'return this.#inFlight < this.#options.limit && this.#waiting.length === 0;',
        replace: 'return this.#inFlight <= this.#options.limit && this.#waiting.length === 0;',
      },
    ],
  },
  {
    name: 'half-open-lets-all-through',
    description: 'a breaker that is half-open lets every call through, not only its probes',
    scenario,
    patches: [
      {
        file: 'packages/resilience/circuit-breaker.ts',
        find: 'if (state.probing + state.passed < limits.probes)',
        replace: 'if (state.probing >= 0)',
      },
    ],
  },
  {
    name: 'breaker-never-opens',
    description: 'a breaker does not open when its calls fail',
    scenario,
    patches: [
      {
        file: 'packages/resilience/circuit-breaker.ts',
        find: 'if (calls < limits.minCalls || !bad) return state;',
        replace: 'if (calls < limits.minCalls || !bad || bad) return state;',
      },
    ],
  },
  {
    name: 'attempt-outlives-its-call',
    description: 'an attempt may take longer than the call that it belongs to',
    scenario,
    patches: [
      {
        file: attempts,
        find: 'service: origin, deadline, signal }',
        replace: 'service: origin, deadline: deadline + 1_000, signal }',
      },
    ],
  },
  {
    name: 'sent-again-after-it-arrived',
    description: 'a request whose connection broke is sent again, whatever effect it has',
    scenario,
    patches: [
      {
        file: attempts,
        find: "end !== 'unreachable' || !this.#repeatable",
        replace: "end !== 'unreachable'",
      },
    ],
  },
  {
    name: 'loser-waited-for',
    description: 'a call whose attempts have all failed waits for another one',
    scenario,
    patches: [
      {
        file: 'packages/resilience/hedge.ts',
        find: 'if (isOver || (running > 0 && isFailure(outcome))) return;',
        replace: 'if (isOver || isFailure(outcome)) return;',
      },
    ],
  },
  {
    name: 'refusal-taken-for-final',
    description: 'a request that one replica refused is not sent to another',
    scenario,
    patches: [
      {
        file: attempts,
        find: "!this.#tried.has(origin))) return new Attempted({ error }, 'never-sent');",
        replace: "!this.#tried.has(origin))) return new Attempted({ error }, 'final');",
      },
    ],
  },
  {
    name: 'ejected-get-requests',
    description: 'an ejected replica gets requests like the others',
    scenario,
    patches: [
      {
        file: 'packages/balancer/eligible.ts',
        find: "return health.status === 'active' && !health.draining && !silent;",
        replace: "return (health.status === 'ejected' || !health.draining) && !silent;",
      },
    ],
  },
  {
    name: 'error-taken-for-final',
    description: 'a read that one replica answers with 500 is not sent to another',
    scenario,
    patches: [
      {
        file: attempts,
        find: 'if (isInternalError(response)) return this.#judgeInternalError(response);',
        replace: '',
      },
    ],
  },
  {
    name: 'any-answer-is-health',
    description: 'a replica that answers each request with 500 keeps its share',
    scenario,
    patches: [{ file: 'packages/balancer/balancer.ts', find: "this.observe(origin, 'outlier');", replace: '' }],
  },
  {
    name: 'silence-overlooked',
    description: 'a replica that hangs gets requests for as long as it has not failed any',
    scenario,
    patches: [
      {
        file: 'packages/balancer/balancer.ts',
        find: 'if (!endpoint || hasAnswered(endpoint) ||',
        replace: 'if (!endpoint || endpoint.waiting || hasAnswered(endpoint) ||',
      },
      {
        file: 'packages/balancer/silence.ts',
        find: 'return inFlight >= FEW_WAITING && silentMs >=',
        replace: 'return inFlight < 0 && silentMs >=',
      },
    ],
  },
];
