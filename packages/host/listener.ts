import type { ListeningServer } from '@tradewind/chassis/http/express/listen.ts';
import type { LifecycleComponent } from '@tradewind/chassis/lifecycle.ts';

interface ListenerHooks {
  beforeClose?(listening: ListeningServer): Promise<void>;
  /** Called once the port is closed. Requests in flight still get their responses. */
  onClose?(): void;
}

/** Wraps an HTTP server as a lifecycle component of a process. */
export function listener(
  name: string,
  open: () => Promise<ListeningServer>,
  { beforeClose, onClose }: ListenerHooks = {},
): LifecycleComponent {
  let listening: ListeningServer | undefined;
  return {
    name,
    async start() {
      listening = await open();
    },
    async stop() {
      if (!listening) return;
      await beforeClose?.(listening);
      const closed = listening.stop();
      onClose?.();
      await closed;
    },
  };
}
