import { rental } from './rental.ts';

export default rental('unprepared');
