import { useMutation } from "@tanstack/preact-query";
import { useEffect, useState } from "preact/hooks";
import { KeySecretField } from "../actions/Fields";
import { DOWNLOAD_BYTES_MAX, download, type FileSource } from "../api/files";
import { useBackup, useDirectory, useIdentity } from "../api/queries";
import type { FileInfo } from "../api/types";
import { TransferProgress } from "../components/Bars";
import { Command } from "../components/Command";
import { Loaded } from "../components/Loaded";
import { ErrorNotice } from "../components/Notice";
import { Empty, Page } from "../components/Page";
import { type Column, Table } from "../components/Table";
import { backupSource } from "../model/backups";
import { decodePath, shellWord } from "../model/files";
import { bytes, count, dateTime } from "../model/format";
import { href } from "../model/route";
import { displayName } from "../model/volumes";
import { useParam } from "../state/location";

function save(content: Blob, name: string) {
  const url = URL.createObjectURL(content);
  Object.assign(document.createElement("a"), { href: url, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(url), 60_000);
}

function copyCommand({ backup, keySecret }: FileSource, filePath: string): string {
  const words = [
    backup,
    ...(filePath ? [decodePath(filePath), "."] : ["/", backup]),
    ...(keySecret ? ["--key-secret", keySecret] : []),
  ];
  return `ashlar backup cp ${words.map(shellWord).join(" ")}`;
}

function Download({ source, filePath, file }: { source: FileSource; filePath: string; file: FileInfo }) {
  const name = decodePath(file.name);
  const [doneBytes, setDoneBytes] = useState(0);
  const {
    mutate,
    isPending,
    error,
    variables: running,
    reset,
  } = useMutation({
    networkMode: "always",
    onMutate: () => setDoneBytes(0),
    mutationFn: async ({ signal }: AbortController) =>
      save(await download(source, filePath, signal, setDoneBytes), name),
  });
  useEffect(() => () => running?.abort(), [running]);
  if (file.sizeBytes > DOWNLOAD_BYTES_MAX) return <Command text={copyCommand(source, filePath)} />;
  return (
    <div class="row">
      {error && <ErrorNotice error={error} />}
      {isPending && <TransferProgress label={name} transfer={{ doneBytes, totalBytes: file.sizeBytes }} />}
      <button type="button" onClick={() => (isPending ? reset() : mutate(new AbortController()))}>
        {isPending ? "Cancel" : "Download"}
      </button>
    </div>
  );
}

const columns = (source: FileSource, directory: string): Column<FileInfo>[] => [
  {
    title: "Name",
    class: "wide",
    sort: ({ name }) => decodePath(name),
    cell: ({ name, type, linkTarget }) =>
      type === "directory" ? (
        <a class="name" href={href("backups", source.backup, { path: `${directory}/${name}` })}>
          {decodePath(name)}/
        </a>
      ) : (
        <span class="name">
          {decodePath(name)}
          {type === "link" && <small>Link to {decodePath(linkTarget)}</small>}
        </span>
      ),
  },
  {
    title: "Size",
    sort: ({ sizeBytes }) => sizeBytes,
    cell: ({ type, sizeBytes }) => type === "file" && <span class="unit">{bytes(sizeBytes)}</span>,
  },
  {
    title: "Modified",
    class: "optional",
    sort: ({ modifiedAt }) => modifiedAt,
    cell: ({ modifiedAt }) => dateTime(modifiedAt),
  },
  {
    title: "Actions",
    class: "end",
    cell: (file) =>
      file.type === "file" && <Download source={source} filePath={`${directory}/${file.name}`} file={file} />,
  },
];

function Directory({ source, directory }: { source: FileSource; directory: string }) {
  const { data, error, isFetching, hasNextPage, fetchNextPage, refetch } = useDirectory(source, directory);
  const entries = data?.pages.flatMap((page) => page.entries) ?? [];
  return (
    <>
      {error && (
        <ErrorNotice error={error}>
          <div class="changes">
            <button type="button" onClick={() => void refetch()}>
              Retry
            </button>
          </div>
        </ErrorNotice>
      )}
      {!data && !error && <div class="skeleton" role="progressbar" aria-label="Loading" />}
      {data && (
        <div class="card flush">
          {entries.length === 0 ? (
            <Empty title="No files here" />
          ) : (
            <Table items={entries} columns={columns(source, directory)} rowKey={({ name }) => name} />
          )}
        </div>
      )}
      {hasNextPage && (
        <div class="row">
          These are the first {count(entries.length)} entries.
          <button type="button" disabled={isFetching} onClick={() => void fetchNextPage()}>
            Load more
          </button>
        </div>
      )}
      <p class="muted">
        Whole directories, and files over {bytes(DOWNLOAD_BYTES_MAX)}, need the CLI:{" "}
        <Command text={copyCommand(source, directory)} />
      </p>
    </>
  );
}

function Breadcrumbs({ backup, directory }: { backup: string; directory: string }) {
  const names = directory.split("/");
  return (
    <p class="name">
      {names.map((name, index) => {
        const parent = names.slice(0, index + 1).join("/");
        return (
          <a key={parent} href={href("backups", backup, { path: parent })}>
            {decodePath(name) || "Root"} /{" "}
          </a>
        );
      })}
    </p>
  );
}

export function BackupFiles({ id }: { id: string }) {
  const [directory] = useParam("path");
  const [keySecret, setKeySecret] = useState<string>();
  const admin = useIdentity().data?.role === "admin";
  const query = useBackup(id);
  return (
    <Page
      title={`Files in ${query.data?.name ?? id}`}
      subtitle={query.data && `${displayName(backupSource(query.data))}, as of ${dateTime(query.data.createdAt)}`}
    >
      <Loaded query={query}>
        {(backup) => (
          <>
            {admin && backup.encrypted && (
              <form
                class="row"
                onSubmit={(event) => {
                  event.preventDefault();
                  setKeySecret(`${new FormData(event.currentTarget).get("keySecret")}`.trim() || undefined);
                }}
              >
                <KeySecretField />
                <button type="submit">Use key</button>
              </form>
            )}
            <Breadcrumbs backup={id} directory={directory} />
            <Directory key={directory} source={{ backup: id, keySecret }} directory={directory} />
          </>
        )}
      </Loaded>
    </Page>
  );
}
