export * from '#cli';
