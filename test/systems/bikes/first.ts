import { rental } from './rental.ts';

export default rental('first');
