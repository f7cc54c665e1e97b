export * from '#shop';
