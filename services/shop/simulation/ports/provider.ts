import { providerErrors, type PaymentProvider } from '@tradewind/payments/provider/port.ts';
import { createPortCaller, deliver } from '@tradewind/simulation/runtime/port-call.ts';
import { portOperations } from '@tradewind/simulation/runtime/port-operation.ts';
import type { SimulatedProcess } from '@tradewind/simulation/runtime/process.ts';
import { faultyMethods } from '@tradewind/simulation/ports/faulty-methods.ts';

const { callback: callbackOperation, ...operations } = portOperations(
  'port:provider',
  { reading: ['lookup'], changing: ['charge', 'refund', 'refundPart', 'callback'] },
  { refused: () => providerErrors.error('provider-unavailable'), lost: () => providerErrors.error('provider-timeout') },
);

/** Wraps a process's payment provider, so that faults can hit its calls and its callbacks. */
export function faultyProvider(provider: PaymentProvider, process: SimulatedProcess): PaymentProvider {
  return {
    ...faultyMethods(createPortCaller(process), provider, operations, {
      charge: ({ orderId, paymentMethod }) => `${orderId} ${paymentMethod}`,
      lookup: (key) => key,
      refund: (key) => key,
      refundPart: ({ key }) => key,
    }),
    onCallback(listener) {
      const stop = provider.onCallback((callback) =>
        deliver(process, {
          operation: callbackOperation,
          work: () => listener(callback),
          about: () => `${callback.orderId} ${callback.outcome.status}`,
          onLostAnswer: () => Promise.reject(callbackOperation.unknownOutcomeError()),
        }),
      );
      process.atEnd(stop);
      return stop;
    },
  };
}
