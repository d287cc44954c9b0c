// node cost.mjs LIBRARY RUNS: prints the CPU time, memory and disk use of a test and its server, every 50 runs.
import { readdirSync, readFileSync, statSync } from 'node:fs'
import { executeRun, outsidePromises, planRun } from 'petrel'
import { defineSimulation } from 'petrel/testing'
import { body, servicesFor } from './counter.mjs'

const [name, runs] = process.argv.slice(2)
const INTERVAL = 50
const sum = (numbers) => numbers.reduce((total, number) => total + number, 0)

/** See proc_pid_stat(5). The time includes children that have ended. */
function processOf(pid) {
  try {
    const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ').at(-1).split(' ').map(Number)
    return { pid, parent: fields[1], cpuMs: 10 * sum(fields.slice(11, 15)), mib: fields[21] >> 8 }
  } catch {
    return []
  }
}

function usage() {
  const all = readdirSync('/proc').map(Number).filter(Boolean).flatMap(processOf)
  const below = (pid) => all.filter(({ parent }) => parent === pid).flatMap((child) => [child, ...below(child.pid)])
  const [own, servers] = [processOf(process.pid), below(process.pid)]
  // The supervisor holds the server's directory open.
  const folder = `/proc/${servers[0].pid}/fd/3`
  const bytes = sum(readdirSync(folder, { recursive: true }).map((path) => statSync(`${folder}/${path}`).size))
  return {
    cpuMs: [own.cpuMs, sum(servers.map(({ cpuMs }) => cpuMs))],
    sizes: `memory ${own.mib} + ${sum(servers.map(({ mib }) => mib))} MiB, disk ${bytes >> 20} MiB`,
  }
}

const scenario = defineSimulation({ name, services: servicesFor(name) }, body)
await scenario.prepare?.()
let before
for (let seed = 0; seed <= Number(runs); seed++) {
  const { violations } = await outsidePromises(() => executeRun(scenario, planRun(scenario, seed, scenario.defaults)))
  if (violations.length > 0) process.stdout.write(`seed ${seed}: ${violations[0].summary}\n`)
  if (seed % INTERVAL !== 0) continue
  const { cpuMs, sizes } = usage()
  const perRun = before?.map((ms, at) => Math.round((cpuMs[at] - ms) / INTERVAL))
  if (perRun)
    process.stdout.write(`${name}, run ${seed} (Node + server): ${perRun.join(' + ')} CPU ms per run, ${sizes}\n`)
  before = cpuMs
}
