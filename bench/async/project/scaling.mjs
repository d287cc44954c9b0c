/** Usage: node scaling.mjs mesh|http NODES ACTIONS. Prints the cost of a short test of a correct system, with faults. */
import { defineAsyncScenario, role } from 'petrel'
import { sweepAsTest } from './test-sweep.mjs'

const RUNS = 3

const [shape, ...sizes] = process.argv.slice(2)
const [count, actions] = sizes.map(Number)

function createMesh() {
  const start = (node) => {
    const items = new Set()
    const sockets = new Map()
    node.mesh((socket) => {
      sockets.set(socket.peer, socket)
      socket.on('message', (list) => list.forEach((item) => items.add(item)))
      socket.send([...items])
    })
    return { items, sockets }
  }
  const add = ({ items, sockets }, draw) => {
    const item = draw.unique()
    items.add(item)
    for (const socket of sockets.values()) socket.send([item])
  }
  return { peer: role({ count, start, actions: { add }, read: ({ items }) => [...items].sort() }) }
}

function createHttp() {
  const start = (node) => {
    const items = new Set()
    node.serve(async (request) => Response.json(items.add(await request.text()).size))
    return items
  }
  const add = async (_, draw) => {
    const response = await fetch('http://api/', { method: 'POST', body: draw.unique() })
    if (!response.ok) throw new Error(`status ${response.status}`)
    return response.json()
  }
  return {
    api: role({ start, read: (items) => [...items] }),
    app: role({ count, start: () => ({}), actions: { add } }),
  }
}

const roles = shape === 'mesh' ? createMesh() : createHttp()
const scenario = defineAsyncScenario({ name: 'scaling', roles, actions, exactlyOnce: (items) => items })
const residentBytes = process.memoryUsage.rss()
const before = process.cpuUsage()
const { messages, failures } = await sweepAsTest(scenario, { runs: RUNS })
const { user, system } = process.cpuUsage(before)
if (failures.length > 0) throw new Error(failures[0].violation.summary)
const addedMib = process.resourceUsage().maxRSS / 1024 - residentBytes / 2 ** 20
process.stdout.write(JSON.stringify({ messages, cpuSeconds: (user + system) / 1e6, addedMib }))
