import { aggregate } from '@tradewind/core/aggregates/aggregate.ts';
import { on } from '@tradewind/core/reactions/on.ts';
import { post } from '@tradewind/core/routes/post.ts';
import { saga } from '@tradewind/core/sagas/saga.ts';
import { service } from '@tradewind/core/services/service.ts';
import { assembleSystem, system, type System } from '@tradewind/core/systems/system.ts';
import { view } from '@tradewind/core/views/view.ts';
import { worker } from '@tradewind/core/workers/worker.ts';
import { contract } from '@tradewind/messages/contract.ts';
import { z } from 'zod';

const claim = z.object({ policyId: z.string(), claimId: z.string(), cents: z.int() });
const about = z.object({ claimId: z.string() });
const claims = contract('claims', { commands: { Accept: claim }, events: { Accepted: claim } });
const bank = contract('bank', { commands: { Pay: about, Audit: about }, events: { Paid: about, Audited: about } });
const branch = contract('branch', { commands: { Pay: about }, events: { Paid: about } });

export interface Release {
  /** Smaller claims are neither paid nor audited. */
  minimum: 1 | 10;
  /** Set if the minimum stands in the text of the reaction's function, and not in a constant beside it. */
  isInline?: boolean;
  payer?: 'bank' | 'branch';
}

/** The world beyond an installation. An effect is named like `pay c1` or `audit c1`. */
export class Outside {
  /** The effects that have happened. The bank knows a repeat by its key. */
  readonly done = new Set<string>();
  readonly failing = new Set<string>();

  act(effect: string): void {
    if (this.failing.has(effect)) throw new Error(`the bank cannot ${effect}`);
    this.done.add(effect);
  }
}

/** An insurer whose reaction pays each claim that is large enough, and whose saga has it audited. */
export function insurer(outside: Outside, { minimum, isInline, payer = 'bank' }: Release): System {
  const policy = aggregate(claims, 'policy', {
    id: 'policyId',
    initial: {},
    decide: { Accept: (given) => claims.Accepted(given) },
    evolve: {},
  });
  const ifLarge = ({ claimId, cents }: z.output<typeof claim>) => (cents >= minimum ? { claimId } : undefined);
  const inline: Record<Release['minimum'], typeof ifLarge> = {
    1: ({ claimId }) => ({ claimId }),
    10: ({ claimId, cents }) => (cents >= 10 ? { claimId } : undefined),
  };
  const paying = on(claims.Accepted).send({ bank, branch }[payer].Pay, isInline ? inline[minimum] : ifLarge);
  const auditing = saga(claims, 'audit', { input: about, id: 'claimId' })
    .startOn(claims.Accepted, ifLarge)
    .step(bank.Audit, { done: bank.Audited, timeout: '1m', attempts: Infinity, mayStay: true });
  const retries = { attempts: 2, wait: '1s' } as const;
  const payAt = (where: typeof bank | typeof branch) =>
    worker(where.Pay, {
      retries,
      run: (given) => (outside.act(`pay ${given.claimId}${where === bank ? '' : ' at the branch'}`), where.Paid(given)),
    });
  const audit = worker(bank.Audit, {
    retries: { attempts: 3, wait: '5m' },
    run: (given) => (outside.act(`audit ${given.claimId}`), bank.Audited(given)),
  });
  const totals = view('totals', {
    from: [claims],
    row: z.object({ policyId: z.string(), cents: z.int() }),
    key: 'policyId',
    on: { Accepted: (row, { policyId, cents }) => ({ policyId, cents: (row?.cents ?? 0) + cents }) },
  });
  const services = [
    service(claims, [policy, paying, auditing, post('/claims', claims.Accept)]),
    service(bank, [payAt(bank), audit]),
    service(branch, [payAt(branch), totals]),
  ];
  return assembleSystem(system('insurer', { services }), services);
}
