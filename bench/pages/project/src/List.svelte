<script>
  import { bug, call, followList } from '@/api.js'

  let items = $state([])
  let title = $state('')
  let isSaving = $state(false)
  const drafts = $state({})
  const refresh = followList(
    () => call('GET', '/items'),
    (list) => {
      items = list
      for (const { id, note } of list) if (bug === 'edit' || !(id in drafts)) drafts[id] = note
    },
  )

  async function add(event) {
    event.preventDefault()
    if (title === '') return
    isSaving = true
    const isSaved = await call('POST', '/items', { key: crypto.randomUUID(), title }).then(
      () => true,
      () => false,
    )
    if (isSaved) title = ''
    isSaving = false
  }

  async function change(item, fields) {
    Object.assign(item, fields)
    await call('PATCH', `/items/${item.id}`, fields).catch(() => bug !== 'rollback' && refresh())
  }
</script>

<form onsubmit={add}>
  <input aria-label="Title" bind:value={title} disabled={isSaving} />
  <button disabled={isSaving && bug !== 'double'}>Add</button>
</form>
<ul>
  {#each items as item (item.id)}
    <li>
      <input type="checkbox" checked={item.done} onchange={() => change(item, { done: !item.done })} />
      <b>{item.title}</b>
      <i>{item.note}</i>
      <input aria-label="Note" bind:value={drafts[item.id]} />
      <button onclick={() => change(item, { note: drafts[item.id] })}>Save</button>
    </li>
  {/each}
</ul>
