import type { Server } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Clock } from '@tradewind/chassis/clock.ts';
import { toBindHost, toListenError } from '@tradewind/chassis/http/express/listen.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import { killHolder, readHolder, readStarvedMs, writeHolder, type Holder } from './holder.ts';
import { defaultHangPolicy as policy, isHung, listenOn, nothingHeard, type Check } from './hang-policy.ts';
import { Pulse, servePulse } from './pulse.ts';

/** The retry interval while the port is likely to become free, and how long that phase lasts. */
const HURRY_MS = 5;
const HURRY_FOR_MS = 2_000;

export interface SharedPortOptions {
  port: number;
  host: string;
  /** The file that names the port's holder. All processes that want the port use the same. */
  file: string;
  clock: Clock;
  logger: Logger;
}

/**
 * A port that one of several processes on a machine holds, while the others stand by. No proxy is needed, since the
 * system gives a port to only one process. The first to notice that the port is free takes it, and a holder that hangs
 * is killed.
 */
export class SharedPort {
  readonly #options: SharedPortOptions;
  readonly #left = new AbortController();
  #silence = nothingHeard;
  #polledAt: number;
  #heardAt: number;
  #starvedMs = 0;
  #pulse: Pulse | undefined;
  #closeOwnPulse: () => void = () => undefined;

  constructor(options: SharedPortOptions) {
    this.#options = options;
    this.#polledAt = this.#heardAt = options.clock.elapsed();
  }

  /** Resolves once `server` listens on the port. Rejects if the port is refused, or after `leave`. */
  async take(server: Server): Promise<void> {
    const own = await servePulse();
    this.#closeOwnPulse = () => own.close();
    try {
      while (!(await listenIfFree(server, this.#options))) {
        await this.#check();
        await this.#rest();
        this.#left.signal.throwIfAborted();
      }
      this.#announce(own.port);
    } catch (error) {
      own.close();
      throw error;
    } finally {
      this.#pulse?.close();
    }
  }

  /** Stops waiting for the port. Called after `server.close()`, it tells the standbys at once that the port is free. */
  leave(): void {
    this.#left.abort();
    this.#pulse?.close();
    this.#closeOwnPulse();
  }

  /**
   * Writes the holder file. If that fails, as on a full disk, serving without hang detection is better than not
   * serving.
   */
  #announce(pulsePort: number): void {
    const { file, logger, port } = this.#options;
    try {
      writeHolder(file, pulsePort);
      logger.info({ port }, 'took the port');
    } catch (error) {
      logger.warn(
        { err: error, port },
        'this process took the port, but cannot record that: if it hangs, no other process takes over',
      );
    }
  }

  async #check(): Promise<void> {
    await nextTurn(); // One turn of the event loop reads any answer that is waiting.
    const holder = readHolder(this.#options.file);
    const answered = this.#feel(holder);
    this.#silence = listenOn(this.#silence, { holder: holder?.name, answered, ...this.#measure(holder) }, policy);
    if (answered) this.#heardAt = this.#polledAt;
    if (holder && isHung(this.#silence, policy)) this.#fence(holder);
  }

  #feel(holder: Holder | undefined): boolean {
    if (holder?.name !== this.#silence.holder || !this.#pulse?.isOpen) {
      this.#pulse?.close();
      this.#pulse = holder && new Pulse(holder.pulsePort);
    }
    return this.#pulse?.feel() ?? false;
  }

  /** Measures the time since the last observation, and how much of it the holder was starved of CPU. */
  #measure(holder: Holder | undefined): Pick<Check, 'passedMs' | 'starvedMs'> {
    const now = this.#options.clock.elapsed();
    const starvedMs = holder ? readStarvedMs(holder.pid) : 0;
    const since = { passedMs: now - this.#polledAt, starvedMs: Math.max(0, starvedMs - this.#starvedMs) };
    [this.#polledAt, this.#starvedMs] = [now, starvedMs];
    return since;
  }

  #fence(holder: Holder): void {
    this.#silence = nothingHeard;
    if (!killHolder(holder)) return; // If the named holder is gone, an unrelated program has the port.
    this.#heardAt = this.#polledAt;
    this.#options.logger.warn({ pid: holder.pid }, 'the process that had the port hung, and was killed');
  }

  /** Waits until the next observation, or until the holder dies. */
  #rest(): Promise<void> {
    const felt = this.#pulse?.isFelt ? this.#pulse : undefined;
    const hurry = !felt && this.#polledAt - this.#heardAt < HURRY_FOR_MS;
    return this.#options.clock.sleep(hurry ? HURRY_MS : policy.pollEveryMs, felt?.lost ?? this.#left.signal);
  }
}

/**
 * Tries to listen on the port.
 * @returns false while another process has it.
 */
function listenIfFree(server: Server, { port, host }: SharedPortOptions): Promise<boolean> {
  return new Promise((resolve, reject) => {
    const refused = (error: NodeJS.ErrnoException): void => {
      server.off('listening', listening);
      if (error.code === 'EADDRINUSE') resolve(false);
      else reject(toListenError(error, `${host}:${port}`));
    };
    const listening = (): void => {
      server.off('error', refused);
      resolve(true);
    };
    server.once('error', refused).once('listening', listening).listen(port, toBindHost(host));
  });
}
