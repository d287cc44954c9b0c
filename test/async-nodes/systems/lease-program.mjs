import { createServer } from 'node:http'
import { hostname } from 'node:os'
import { createGranter, work } from '../../../bench/async/project/lease.mjs'

const grant = createGranter()
if (hostname() === 'n1') createServer((_request, response) => response.end(`${grant()}`)).listen(80)
else await work('http://n1', process.env.LATE === 'true', (number) => process.stdout.write(`${number}\n`))
