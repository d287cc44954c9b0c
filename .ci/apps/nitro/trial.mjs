export const services = { app: { run: './.output/server/index.mjs' } }
export const write = (call, name) => call('/notes', { name })
export const read = (call) => call('/static.txt').then(() => call('/notes'))
