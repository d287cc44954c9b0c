/** A process that removes a thread's scratch objects when that ends without doing so: by Ctrl+C, or by its test runner. */
import { CLEAN_UP_VARIABLE, type HostRequest } from '../external/host.ts'
import { loadHost } from './hosts.ts'

// Its input is a pipe that closes when the thread ends.
await new Promise((resolve) => process.stdin.on('close', resolve).on('error', resolve).resume())
const host = await loadHost(JSON.parse(process.env[CLEAN_UP_VARIABLE]!) as HostRequest)
await host.close()
