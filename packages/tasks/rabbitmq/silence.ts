import type { Socket } from 'node:net';
import type { Clock } from '@tradewind/chassis/clock.ts';

const CHECKS_PER_TIMEOUT = 4;
const MAX_SILENT_CHECKS = 6;

/**
 * Closes a connection that has received nothing for one and a half heartbeat timeouts. A live server sends something
 * within one, and the driver itself would wait for two to three. Checks are counted instead of time, so that a process
 * that was busy first reads what has arrived meanwhile.
 */
export function endWhenSilent(socket: Socket, clock: Clock, heartbeatS: number): void {
  let [received, silentChecks] = [socket.bytesRead, 0];
  const checkLater = (): (() => void) => clock.after((heartbeatS * 1_000) / CHECKS_PER_TIMEOUT, check);
  const check = (): void => {
    silentChecks = socket.bytesRead === received ? silentChecks + 1 : 0;
    received = socket.bytesRead;
    if (silentChecks === MAX_SILENT_CHECKS) socket.destroy(new Error('the server has been silent for too long'));
    else cancel = checkLater();
  };
  let cancel = checkLater();
  socket.on('close', () => cancel());
}
