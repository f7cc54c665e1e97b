import { Duplex, pipeline } from 'node:stream';
import type { Clock } from '@tradewind/chassis/clock.ts';
import type { HttpResponse } from '@tradewind/chassis/http/client.ts';
import type { RawRequest } from '@tradewind/chassis/http/raw.ts';
import { releaseAfter } from '../../http/requests-in-flight.ts';
import { partyOf } from '../../http/shares.ts';
import { OpenStreams, type StreamLimits } from '../../live/open-streams.ts';
import { expiryOf } from '../../live/request.ts';
import type { Admitted } from '../request.ts';
import { closeFrame, FrameRelay } from './frames.ts';
import { withChosenProtocol, withoutCopies } from './token.ts';

const GOING_AWAY = [1001, 'The gateway stops.'] as const;
const TOKEN_EXPIRED = [1008, 'The token has expired.'] as const;
/** After a Close, or after a client has ended its half, the connections are cut unless they end within this time. */
const ENDS_WITHIN_MS = 5_000;
/** A proxy such as NGINX cuts a socket that is silent for 60 s. With this interval, none is for more than 40 s. */
const PING_EVERY_MS = 20_000;

/** Counts the WebSockets to upstreams, and closes each when its token expires or the gateway stops. */
export class Tunnels {
  readonly #clock: Clock;
  readonly #counted: OpenStreams;
  readonly #stops = new Set<() => void>();
  #isStopping = false;

  constructor(clock: Clock, limits: StreamLimits) {
    this.#clock = clock;
    this.#counted = new OpenStreams(limits, 'WebSockets');
  }

  /**
   * Passes a handshake on. An answer that refuses it is returned as it is.
   * @throws Problem `rate-limited` · `overloaded`, or as `send`
   */
  open(
    { raw, caller, request, session }: Admitted,
    send: (raw: RawRequest) => Promise<HttpResponse>,
  ): Promise<HttpResponse> {
    // The credential of an anonymous caller is the program's own.
    const isKnown = caller.role !== 'anonymous';
    const shakeHands = async () => {
      const answer = await send(isKnown ? withoutCopies(raw) : raw);
      if (!(answer.rest instanceof Duplex)) return answer;
      const rest = this.#join(answer.rest, isKnown ? expiryOf(raw.headers) : Infinity, session);
      return { ...answer, headers: withChosenProtocol(raw, answer.headers), rest };
    };
    return releaseAfter(shakeHands, this.#counted.enter(partyOf(caller, request.client)));
  }

  interruptWaits(): void {
    this.#isStopping = true;
    for (const stop of this.#stops) stop();
  }

  /** Returns the client's end of a tunnel to the program's socket. */
  #join(socket: Duplex, expiresAt: number, session: Admitted['session']): Duplex {
    const [toProgram, toClient] = [new FrameRelay(), new FrameRelay()];
    // Node.js takes a pair of its own streams, though its types name only a pair of web streams.
    const tunnel = Duplex.from({ writable: toProgram, readable: toClient } as never).on('error', () => undefined);
    // The program's last frames must reach the client, also if a write to the program fails after them.
    toProgram.pipe(socket).once('close', () => toProgram.resume());
    pipeline(socket, toClient, () => undefined);
    const timers: (() => void)[] = [];
    const cutSoon = () =>
      void (tunnel.destroyed || timers.push(this.#clock.after(ENDS_WITHIN_MS, () => tunnel.destroy())));
    // The client answers with its own Close, which reaches the program after its last messages.
    const stop = () => {
      toClient.closeWith(closeFrame(...GOING_AWAY, 'client'));
      cutSoon();
    };
    const expire = () => {
      toClient.closeWith(closeFrame(...TOKEN_EXPIRED, 'client'));
      toProgram.closeWith(closeFrame(...TOKEN_EXPIRED, 'server'));
      cutSoon();
    };
    if (expiresAt < Infinity) timers.push(this.#clock.after(expiresAt - this.#clock.now(), expire));
    if (session) timers.push(session.watch(expire));
    // The client's Pong passes on to the program, which must ignore one that it has not asked for (RFC 6455, 5.5.3).
    const pingLater = (): (() => void) =>
      this.#clock.after(PING_EVERY_MS, () => {
        toClient.pingIfQuiet();
        cancelPing = pingLater();
      });
    let cancelPing = pingLater();
    toProgram.once('finish', cutSoon);
    this.#stops.add(stop);
    if (this.#isStopping) stop();
    return tunnel.once('close', () => {
      this.#stops.delete(stop);
      [cancelPing, ...timers].forEach((cancel) => cancel());
      socket.destroy();
    });
  }
}
