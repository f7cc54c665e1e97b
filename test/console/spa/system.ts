import { system } from 'tradewind';
import hotel from '../../../examples/hotel/system.ts';

/** The hotel, with a service in which things go wrong, and a page of its own. */
export default system('hotel', {
  ...hotel,
  services: [...hotel.services.map((file) => `../../../examples/hotel/${String(file)}`), './spa.ts'],
  console: './pages.jsx',
});
