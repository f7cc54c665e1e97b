export const storeNames = ['orders', 'customers', 'inventory', 'payments'] as const;
export type StoreName = (typeof storeNames)[number];
