export { default } from '#shop-commands';
