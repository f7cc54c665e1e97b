// In a clone, `node --import tradewind` leads the imports that end in .ts to the sources, since there is no dist/.
import '../../node/hooks.js';

export * from '../index.ts';
