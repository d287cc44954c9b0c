// Takes Grafana's place, user and port, to test its mounts and networks. `/` is the home dashboard, and any other
// path goes to the provisioned data source.
import { readFileSync } from 'node:fs'
import { createServer } from 'node:http'

const [source] = /http:\S+/.exec(readFileSync('/etc/grafana/provisioning/datasources/prometheus.yaml', 'utf8'))
const dashboard = readFileSync(process.env.GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH)

process.on('SIGTERM', () => process.exit())
createServer(async ({ url }, response) => {
  if (url === '/') return response.end(dashboard)
  const answer = await fetch(source + url).catch((error) => Response.json({ error: error.message }))
  return response.end(await answer.text())
}).listen(3000)
