import type { Clock } from '@tradewind/chassis/clock.ts';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import { SharedProcess } from '@tradewind/core/parts/runtime/shared-process.ts';
import { createService } from '@tradewind/core/services/runtime/create-service.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import type { SystemTestBed } from './system-test-bed.ts';

const NEVER = new Promise<never>(() => undefined);

/** Services in one process that can be killed. After that, its timers never fire, and its ports never answer. */
export class DyingProcess {
  readonly clock: Clock;
  isDead = false;
  readonly #bed: SystemTestBed;
  readonly #shared: SharedProcess;

  constructor(bed: SystemTestBed, { isDebugged = false } = {}) {
    this.#shared = new SharedProcess({ isDebugged });
    this.#bed = bed;
    const { clock } = bed;
    this.clock = {
      now: () => clock.now(),
      elapsed: () => clock.elapsed(),
      after: (ms, task) => clock.after(ms, () => this.isDead || task()),
      sleep: (ms, signal) => clock.sleep(ms, signal).then(() => (this.isDead ? NEVER : undefined)),
    };
  }

  async start(declared: DeclaredService, settings: Record<string, unknown>) {
    const write = (line: string) => void this.#bed.logged.push(line);
    const logger = pino({ level: 'warn' }, { write });
    const runtime = { clock: this.clock, random: seededRandom(this.#bed.random.id()), logger, metrics: new Registry() };
    const ports = this.#bed.memory.portsOf(declared, runtime, { settings });
    const mortal = {
      store: this.#mortal(ports.store),
      log: this.#mortal(ports.log),
      sharedProcess: this.#shared,
      tasks: ports.tasks && {
        ...ports.tasks,
        consume: ((queue, options, handle) =>
          ports.tasks?.consume(queue, options, (delivery) =>
            this.isDead ? NEVER : handle(delivery).then((outcome) => (this.isDead ? NEVER : outcome)),
          )) as typeof ports.tasks.consume,
      },
    };
    const service = createService(declared, { ...ports, ...mortal }, runtime, settings);
    await service.start();
    return service;
  }

  /** Kills the process. A worker that awaits the result never goes on. */
  kill(): Promise<never> {
    this.isDead = true;
    return NEVER;
  }

  #mortal<Port extends object>(port: Port | undefined): Port | undefined {
    const guard = (value: unknown) =>
      typeof value === 'function' ? (...args: unknown[]): unknown => (this.isDead ? NEVER : value(...args)) : value;
    return port && (Object.fromEntries(Object.entries(port).map(([name, value]) => [name, guard(value)])) as Port);
  }
}
