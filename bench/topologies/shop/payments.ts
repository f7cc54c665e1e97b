import { FAULTS } from './faults.ts';

// This module is the shop's service payments, and adds the faults to whichever process loads it.
for (const { signal, happen } of FAULTS) process.on(signal, happen);

export { default } from '@tradewind/payments/service.ts';
