import { system } from 'tradewind';

/** The hotel's services under crowds of guests who wait for their outcome. */
export default system('rush', {
  services: ['../../../examples/hotel/rooms.ts', '../../../examples/hotel/bookings.ts'],
  workload: './driver.ts',
});
