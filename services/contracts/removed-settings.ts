import { removedVariables } from '@tradewind/core/services/removed-settings.ts';
import { settings } from 'tradewind';

/** The shop's removed variables. A service that has this part refuses a value which asks for a behaviour that is gone. */
export const removedSettings = settings(
  removedVariables({
    CORRECTIONS: { harmless: 'true', cure: 'Every operator may refund orders, change products and write stock off' },
    LARGE_AMOUNTS: { harmless: 'true', cure: 'Every amount may have up to 10^15 minor units' },
    ORDER_LOCATION: { harmless: 'plain', cure: "Let clients take `minVersion` from the answer's `version` or `ETag`" },
    CUSTOMER_ORDER_IDS: { harmless: 'uuid', cure: 'Let customers send a random UUID as `orderId`, or none' },
    SEAL_NAMES: { harmless: 'true', cure: 'The name of each new customer is sealed: let listeners do without it' },
    QUANTITY_EVENTS: { harmless: 'false', cure: 'Let listeners read the lines of the events `tradewind.stock.*`' },
  }),
);
