import { writeFileSync } from 'node:fs';
import path from 'node:path';
import type { PlatformSummary } from '@tradewind/cli/platform-summary.ts';
import { Launched } from '@tradewind/run/os/launch.ts';
import type { CheckResult } from '@tradewind/upkeep/ledger/check-result.ts';
import { commandOf, today } from '../../test/bed/versions.ts';
import { runTradewind } from '../../test/harness/run-tradewind.ts';

const RECOVER_WITHIN_MS = 300_000;

export interface Ended {
  /** The exit code, or the signal that ended the process. */
  end: number | NodeJS.Signals;
  out: string;
  err: string;
}

/**
 * The `tradewind` commands that an administrator runs. Only `recover` gets its own process, so that it can be
 * signalled.
 */
export class CommandLine {
  readonly #folder: string;
  readonly #env: Record<string, string>;

  /** @param env the variables that say where the platform runs */
  constructor(folder: string, env: Record<string, string>) {
    this.#folder = folder;
    this.#env = { DATA: folder, TRADEWIND_OPERATOR: 'olga', ...env };
  }

  async token(): Promise<string> {
    return (await this.#json<{ token: string }>('token', '--role', 'operator')).token;
  }

  async status(): Promise<PlatformSummary & { code: number }> {
    const { code, out } = await runTradewind(this.#folder, ['status', '--json'], { env: this.#env });
    return { ...(JSON.parse(out || '{}') as PlatformSummary), code };
  }

  checkLedger(acknowledged: string[]): Promise<CheckResult> {
    const file = path.join(this.#folder, 'acknowledged.txt');
    writeFileSync(file, acknowledged.join('\n'));
    return this.#json('ledger', 'check', '--wait', '90s', '--acknowledged', file);
  }

  async acknowledge(invariant: string, subjects: string[], reason: string): Promise<void> {
    await this.#json('ledger', 'acknowledge', invariant, ...subjects, '--reason', reason);
  }

  recover(...flags: string[]): { ended: Promise<Ended>; kill(signal: NodeJS.Signals): void } {
    const env = { ...process.env, ...this.#env };
    const { child, ended } = new Launched(commandOf(today), ['recover', '--json', ...flags], {
      env,
      timeout: RECOVER_WITHIN_MS,
    });
    return {
      ended: ended.then(({ code, out, err }) => ({ end: code ?? child.signalCode!, out, err: err.trim() })),
      kill: (signal) => void child.kill(signal),
    };
  }

  async #json<Result>(...args: string[]): Promise<Result> {
    const { code, out, err } = await runTradewind(this.#folder, [...args, '--json'], { env: this.#env });
    if (out === '') throw new Error(`tradewind ${args.slice(0, 2).join(' ')} ended with ${code}: ${err}`);
    return JSON.parse(out) as Result;
  }
}
