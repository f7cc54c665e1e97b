import { providerErrors } from '@tradewind/payments/provider/port.ts';
import type { CallingProvider } from '@tradewind/payments/simulated-provider/simulated.ts';
import { createPortCaller, deliver } from '@tradewind/simulation/runtime/port-call.ts';
import { portOperations } from '@tradewind/simulation/runtime/port-operation.ts';
import type { SimulatedProcess } from '@tradewind/simulation/runtime/process.ts';
import { faultyMethods } from '@tradewind/simulation/ports/faulty-methods.ts';

const { callback: callbackOperation, ...operations } = portOperations(
  'port:provider',
  { reading: ['lookup', 'readCallback'], changing: ['charge', 'refund', 'refundPart', 'callback'] },
  { refused: () => providerErrors.error('provider-unavailable'), lost: () => providerErrors.error('provider-timeout') },
);

/** Wraps a process's payment provider, so that faults can hit its calls and its callbacks. */
export function faultyProvider(provider: CallingProvider, process: SimulatedProcess): CallingProvider {
  return {
    ...faultyMethods(createPortCaller(process), provider, operations, {
      charge: ({ orderId, paymentMethod }) => `${orderId} ${paymentMethod}`,
      lookup: (key) => key,
      readCallback: ({ body }) => body.toString(),
      refund: (key) => key,
      refundPart: ({ key }) => key,
    }),
    onCallback(listener) {
      const stop = provider.onCallback((body) =>
        deliver(process, {
          operation: callbackOperation,
          work: () => listener(body),
          about: () => body,
          onLostAnswer: () => Promise.reject(callbackOperation.unknownOutcomeError()),
        }),
      );
      process.atEnd(stop);
      return stop;
    },
  };
}
