package io.ashlar.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.cli.CannedCommands.Result;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What commands send to and print from older and newer controllers. */
final class ControllerVersionsTest {
  /** Without any field that came after release 0.1.0. */
  private static final String OLD_VOLUME =
      "{'id':'vol-1','name':'a','state':'Healthy','message':'m','sizeBytes':5368709120,"
          + "'fileSystem':'ext4','replicas':1,'failureMode':'soft','compression':'lz4',"
          + "'copies':[{'node':'n1','state':'in-sync'},{'node':'n2','state':'in-sync'}]}";

  private static final String NEW_VOLUME =
      "{'tier':{'x':[1,null]},'name':'a','node':null,'state':'Migrating',"
          + "'copies':[{'state':'witness','node':'n1','votes':1}]}";

  @TempDir Path folder;

  private Result run(String command, String body) throws IOException {
    Result result = CannedCommands.run(folder, command, "200 " + body);
    assertThat(result.exitCode()).as(result.error()).isZero();
    return result;
  }

  private static String compact(String json) {
    return json.replaceAll("\\s", "").replace('"', '\'');
  }

  @Test
  void aVolumeShowsItsTotalOfReplicasAndTheParameter() throws IOException {
    assertThat(run("volume get a -o table", OLD_VOLUME).output())
        .isEqualTo(
            """
            Name:          a
            Id:            vol-1
            Size:          5 GiB
            State:         Healthy (m)
            Attached to:   no node
            File system:   ext4
            Replicas:      2 in total (parameter replicas=1 excludes the first)
            Failure mode:  soft
            Compression:   lz4
            Copies:        n1 in-sync
                           n2 in-sync
            """);
  }

  @Test
  void absentFieldsAreDashesNotZeros() throws IOException {
    assertThat(run("volume list -o table", "{'items':[" + OLD_VOLUME + "]}").output())
        .isEqualTo(
            """
            NAME  ID     SIZE   STATE    IN SYNC  NODE  CLAIM  USED  STORED  LAST BACKUP
            a     vol-1  5 GiB  Healthy  2/2      -     -      -     -       -
            """);
  }

  @Test
  void optionsThatWereNotGivenAreNotSent() throws IOException {
    assertThat(run("volume list", "{}").requests()).containsExactly("GET /api/v1/volumes HTTP/1.1");
    assertThat(compact(run("volume create a --size 5G replicas=1", OLD_VOLUME).bodies().getFirst()))
        .isEqualTo("{'name':'a','parameters':{'ashlar.io/replicas':'1'},'sizeBytes':5368709120}");
  }

  @Test
  void queryValuesAreEncodedAndListsRepeatTheParameter() throws IOException {
    assertThat(run("cluster recover --lost-node a&b,c --volume v", "{}").requests())
        .containsExactly("GET /api/v1/recovery?lostNode=a%26b&lostNode=c&volume=v HTTP/1.1");
  }

  @Test
  void jsonAndYamlAreWhatTheControllerSent() throws IOException {
    assertThat(compact(run("volume get a", NEW_VOLUME).output())).isEqualTo(NEW_VOLUME);
    String list = "{'items':[" + NEW_VOLUME + "]}";
    assertThat(compact(run("volume list", list).output())).isEqualTo(list);
    String disks = "{'more':true,'items':[{'wear':3}],'missingNodes':[]}";
    assertThat(compact(run("disk list -A", disks).output())).isEqualTo(disks);
    assertThat(run("volume get a -o yaml", NEW_VOLUME).output())
        .startsWith("tier:\n")
        .contains("node: null", "state: Migrating", "votes: 1");
  }

  @Test
  void unknownEnumValuesAreShownAndNeverTakenForSuccess() throws IOException {
    assertThat(run("volume get a -o table", NEW_VOLUME).output())
        .contains("Migrating", "n1 witness");
    assertThat(
            CannedCommands.run(folder, "volume get a --wait --timeout 0", "200 " + NEW_VOLUME)
                .exitCode())
        .isEqualTo(5);
    assertThat(CannedCommands.run(folder, "status --check", "200 {'health':'odd'}").exitCode())
        .isEqualTo(1);
  }

  @Test
  void backupDetailsIncludeUnknownFields() throws IOException {
    assertThat(
            run("backup get b -o table", "{'name':'b','coldBytes':2048,'locked':true,'node':''}")
                .output())
        .isEqualTo("Name:    b\nCold:    2 KiB\nLocked:  yes\n");
  }

  @Test
  void aBackupListShowsProgressAndDamage() throws IOException {
    String list =
        "{'items':[{'name':'a','state':'running','node':'n','doneBytes':1,'totalBytes':4},"
            + "{'name':'b','state':'ready','verification':'damaged'}]}";
    assertThat(run("backup list -o table", list).output())
        .contains("running 25%")
        .doesNotContain("ready");
  }
}
