import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { parkingLotConformance } from '../conformance/lot.conformance.ts';
import { DurableParkingLot, memoryParkingLot } from './lot.ts';

parkingLotConformance('memory', async () => {
  const durable = new DurableParkingLot();
  return {
    lot: memoryParkingLot({ clock, durable }),
    other: memoryParkingLot({ clock, durable }),
    close: async () => undefined,
  };
});
