import { mysql } from 'petrel/testing'

export const services = { db: mysql(), app: { run: './main.ts' } }
export const write = (call, name) => call('/notes', { name })
export const read = (call) => call('/notes')
