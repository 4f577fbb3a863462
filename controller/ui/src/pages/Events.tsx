import { useEvents } from "../api/queries";
import type { ClusterEvent } from "../api/types";
import { Age } from "../components/Age";
import { Badge } from "../components/Badge";
import { Choices, SearchBox } from "../components/Filters";
import { Loaded } from "../components/Loaded";
import { Empty, Page } from "../components/Page";
import { EVENT_TONES, EventObject, eventKey, eventTitle } from "../components/RecentEvents";
import { type Column, Table } from "../components/Table";
import { capitalize } from "../model/format";
import { search } from "../model/listing";
import { displayName } from "../model/volumes";
import { useParam } from "../state/location";

const FILTERS: { value: string; label: string; test: (event: ClusterEvent) => boolean }[] = [
  { value: "", label: "All", test: () => true },
  { value: "problems", label: "Problems", test: (event) => event.severity !== "normal" },
  { value: "changes", label: "By users", test: (event) => event.user !== undefined },
];

const COLUMNS: Column<ClusterEvent>[] = [
  { title: "Time", sort: ({ time }) => Date.parse(time), cell: ({ time }) => <Age time={time} /> },
  {
    title: "Reason",
    class: "optional",
    sort: ({ reason }) => reason,
    cell: (event) => <Badge label={eventTitle(event)} tone={EVENT_TONES[event.severity]} />,
  },
  {
    title: "Event",
    class: "wide",
    cell: (event) => (
      <>
        <EventObject event={event} />
        <p>{capitalize(event.message)}</p>
      </>
    ),
  },
];

function EventList({ events }: { events: ClusterEvent[] }) {
  const [query] = useParam("q");
  const [show] = useParam("show");
  const found = search(events, query, (event) => [
    event.reason,
    eventTitle(event),
    event.message,
    event.volume,
    event.node,
    event.user,
    displayName({ name: event.volumeName ?? "", claim: event.claim }),
  ]);
  const filter = FILTERS.find(({ value }) => value === show);
  return (
    <>
      <div class="row">
        <SearchBox label="Search events" />
        <Choices param="show" choices={FILTERS.map((each) => ({ ...each, total: found.filter(each.test).length }))} />
      </div>
      <div class="card flush">
        <Table items={filter ? found.filter(filter.test) : found} columns={COLUMNS} rowKey={eventKey} />
      </div>
    </>
  );
}

export function Events() {
  return (
    <Page title="Events">
      <Loaded query={useEvents(1000)}>
        {(events) =>
          events.length > 0 ? (
            <EventList events={events} />
          ) : (
            <div class="card">
              <Empty title="No recent events">Failures, recoveries and changes by users appear here.</Empty>
            </div>
          )
        }
      </Loaded>
    </Page>
  );
}
