import { isBuggy, nodes, self, send, serve } from './node.ts'

let elements = new Set<unknown>()
setInterval(() => {
  for (const node of nodes) if (node !== self) send(node, { type: 'merge', elements: [...elements] })
}, 500)

serve({
  add: ({ element }) => {
    elements.add(element)
    return { type: 'add_ok' }
  },
  merge: ({ elements: others }) => {
    // The bug: elements that only this node knows are dropped.
    elements = new Set(isBuggy && others.length > elements.size ? others : [...elements, ...others])
    return undefined
  },
  read: () => ({ type: 'read_ok', value: [...elements] }),
})
