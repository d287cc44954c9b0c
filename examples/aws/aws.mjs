import { startFauxqs } from 'fauxqs'

await startFauxqs({ port: 4566, logger: false, init: { queues: [{ name: 'credits' }], buckets: ['names'] } })
console.log('ready')
