import type { LifecycleComponent } from '@tradewind/chassis/lifecycle.ts';
import type { SharedPort } from './shared-port.ts';

/**
 * Starts a component that listens on a shared port in the background, since it may have to wait for as long as another
 * process lives.
 * @param fail called if it cannot listen at all
 */
export function standBy(
  component: LifecycleComponent,
  port: SharedPort,
  fail: (error: unknown) => void,
): LifecycleComponent {
  let starting = Promise.resolve();
  let state: 'waiting' | 'serving' | 'stopping' = 'waiting';
  return {
    name: component.name,
    start() {
      starting = component.start().then(
        () => {
          if (state === 'waiting') state = 'serving';
        },
        (error: unknown) => {
          if (state === 'waiting') fail(error);
        },
      );
      return Promise.resolve();
    },
    async stop() {
      if (state === 'waiting') port.leave();
      state = 'stopping';
      await starting;
      await component.stop();
    },
  };
}
