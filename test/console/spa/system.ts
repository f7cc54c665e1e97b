import { system } from 'tradewind';
import hotel from '../../../examples/hotel/system.ts';

/** The hotel, extended by a service in which things go wrong, and by a console page of its own. */
export default system('hotel', {
  ...hotel,
  services: [...hotel.services.map((file) => `../../../examples/hotel/${String(file)}`), './spa.ts'],
  console: './pages.jsx',
});
