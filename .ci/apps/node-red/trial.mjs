export const services = {
  app: { run: './node_modules/.bin/node-red', arguments: ['--port', '3000', '--no-telemetry'], ready: /Started flows/ },
}
export const write = (call, name) =>
  call('/flow', {
    label: name,
    nodes: [
      { id: `${name}-in`, type: 'http in', method: 'get', url: `/${name}`, wires: [[`${name}-code`]] },
      { id: `${name}-code`, type: 'function', func: `msg.payload = '${name}'; return msg`, wires: [[`${name}-out`]] },
      { id: `${name}-out`, type: 'http response', wires: [] },
    ],
  }).then(() => new Promise((resolve) => setTimeout(resolve, 1000)))
export const read = (call, name) => call(`/${name}`)
