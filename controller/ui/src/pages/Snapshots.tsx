import { useSnapshots } from "../api/queries";
import { SearchBox } from "../components/Filters";
import { Loaded } from "../components/Loaded";
import { Empty, Page } from "../components/Page";
import { SnapshotTable, sourceName } from "../components/SnapshotTable";
import { search } from "../model/listing";
import { useParam } from "../state/location";

export function Snapshots() {
  const [query] = useParam("q");
  return (
    <Page title="Snapshots">
      <Loaded query={useSnapshots()}>
        {(snapshots) =>
          snapshots.length === 0 ? (
            <div class="card">
              <Empty title="No snapshots yet">Take one on a volume's page, or create a VolumeSnapshot.</Empty>
            </div>
          ) : (
            <>
              <SearchBox label="Search by snapshot or volume" />
              <div class="card flush">
                <SnapshotTable
                  snapshots={search(snapshots, query, (each) => [
                    each.name,
                    each.id,
                    each.volumeName,
                    sourceName(each),
                  ])}
                />
              </div>
            </>
          )
        }
      </Loaded>
    </Page>
  );
}
