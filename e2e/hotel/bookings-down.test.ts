import { testRecovery } from '../harness/recovery.ts';

testRecovery('bookings');
