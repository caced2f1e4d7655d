package io.millrace.app.demo;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;
import org.tribuo.MutableDataset;
import org.tribuo.classification.Label;
import org.tribuo.classification.LabelFactory;
import org.tribuo.classification.sgd.linear.LinearSGDModel;
import org.tribuo.classification.sgd.linear.LinearSGDTrainer;
import org.tribuo.classification.sgd.objectives.LogMulticlass;
import org.tribuo.impl.ArrayExample;
import org.tribuo.math.optimisers.AdaGrad;
import org.tribuo.provenance.SimpleDataSourceProvenance;

/** Fits a logistic regression with Tribuo and exports it to ONNX. */
final class FraudTraining {
    /** Held here, since Java forgets the level of a logger that nobody holds. */
    private static final Logger TRIBUO = Logger.getLogger("org.tribuo");

    private static final Label FRAUD = new Label("fraud");
    private static final Label SAFE = new Label("safe");
    private static final int PASSES = 3;
    private static final long SEED = 1;

    private FraudTraining() {}

    /**
     * The model takes its features in the order of their names, and gives the probability of fraud, then that of the opposite.
     *
     * @param rows with a number for each feature, and the label {@code fraud}
     */
    static void train(List<Map<String, @Nullable Object>> rows, List<String> features, Path file) throws IOException {
        TRIBUO.setLevel(Level.WARNING);
        LabelFactory labels = new LabelFactory();
        MutableDataset<Label> examples =
                new MutableDataset<>(new SimpleDataSourceProvenance("training_rows", labels), labels);
        String[] names = features.toArray(String[]::new);
        for (Map<String, @Nullable Object> row : rows) {
            double[] values = new double[names.length];
            Arrays.setAll(values, i -> ((Number) row.get(names[i])).doubleValue());
            examples.add(new ArrayExample<>((Boolean) row.get("fraud") ? FRAUD : SAFE, names, values));
        }
        LinearSGDModel model =
                new LinearSGDTrainer(new LogMulticlass(), new AdaGrad(1, 0.1), PASSES, SEED).train(examples);
        if (model.getOutputIDInfo().getID(FRAUD) != 0) {
            throw new IllegalStateException("The SQL takes the first output for the probability of fraud");
        }
        model.saveONNXModel("io.millrace.examples", 1, file);
    }
}
