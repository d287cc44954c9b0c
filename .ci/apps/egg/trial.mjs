export const services = { app: { run: './main.js', env: { NODE_ENV: 'production' } } }
export const write = (call, name) => call('/notes', { name })
export const read = (call) => call('/notes')
