export interface Units {
  received: number;
  available: number;
  reserved: number;
  sold: number;
}

export const NO_UNITS: Units = { received: 0, available: 0, reserved: 0, sold: 0 };

/** The effect of each inventory event on the counts, for one unit. */
const moves = {
  StockReceived: { ...NO_UNITS, received: 1, available: 1 },
  StockWrittenOff: { ...NO_UNITS, available: -1 },
  StockReserved: { ...NO_UNITS, available: -1, reserved: 1 },
  StockReleased: { ...NO_UNITS, available: 1, reserved: -1 },
  StockSold: { ...NO_UNITS, reserved: -1, sold: 1 },
  StockReturned: { ...NO_UNITS, available: 1, sold: -1 },
};

export function move(units: Units, type: keyof typeof moves, quantity: number): Units {
  const by = moves[type];
  return {
    received: units.received + quantity * by.received,
    available: units.available + quantity * by.available,
    reserved: units.reserved + quantity * by.reserved,
    sold: units.sold + quantity * by.sold,
  };
}

export function describeUnits({ available, reserved, sold }: Omit<Units, 'received'>): string {
  return `available ${available}, reserved ${reserved}, sold ${sold}`;
}
