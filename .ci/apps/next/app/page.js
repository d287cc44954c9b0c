import { headers } from 'next/headers'
import { GET } from './api/notes/route.js'
export default async function Page() {
  return (
    <p>
      {(await headers()).get('host')}
      {await (await GET()).text()}
    </p>
  )
}
