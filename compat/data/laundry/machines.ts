import { remote } from 'tradewind';
import { kept, machines, program } from './contracts.ts';

export default remote(machines, { key: 'bagId', ...program, ...kept });
