import { setTimeout as sleep } from 'node:timers/promises'

console.log('begins', Date.now(), process.argv[2], process.env['NAME'])
await sleep(100)
console.log('waited', Math.round(performance.now()))
setTimeout(() => console.log('a timer'), 50)
